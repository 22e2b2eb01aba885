<!-- The tests provoke errors and assert on the exceptions. -->
<configuration>
  <root level="OFF" />
</configuration>
