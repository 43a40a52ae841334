package io.rollcall.benchmarks.peers;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The JMH benchmark for picks by other libraries. */
@State(Scope.Benchmark)
public class PeerPicks {
    /** The names of the library and the algorithm. */
    @Param("armeria/round-robin")
    public String peer = "";

    /** The number of instances. */
    @Param("100")
    public int n;

    private Peer balancer = Object::new;

    /** Creates the other library's load balancer. */
    @Setup
    public void setUp() {
        balancer = Peer.kinds().stream()
                .filter(kind -> kind.name().equals(peer))
                .findFirst()
                .orElseThrow()
                .factory()
                .apply(n);
    }

    @Benchmark
    public Object pick() {
        return balancer.pick();
    }
}
