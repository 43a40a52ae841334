/** Reads load balancer policies from YAML or JSON. */
module io.rollcall.rules {
    requires com.google.re2j;
    requires transitive io.rollcall.loadbalancer;
    requires org.snakeyaml.engine;

    exports io.rollcall.rules;
    exports io.rollcall.rules.internal to
            io.rollcall.spring;
}
