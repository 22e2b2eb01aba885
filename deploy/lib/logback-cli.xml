<!-- The client tool with -v: what the client library does, on standard error. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %replace(%msg){'\p{Cc}','?'}%n</pattern>
    </encoder>
  </appender>
  <logger name="io.raftmq" level="DEBUG"/>
  <root level="INFO">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
