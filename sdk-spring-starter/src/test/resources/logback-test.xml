<!-- For all applications of a test's process: Boot's own set-up of logging fails if two start at once. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.rollcall.spring.RollcallRegistration" level="info"/>
  <logger name="io.rollcall.spring.cloud.loadbalancer.InstanceListSupplier" level="info"/>
  <logger name="io.rollcall.spring.internal.call.BalancedServices" level="info"/>
  <root level="warn">
    <appender-ref ref="console"/>
  </root>
</configuration>
