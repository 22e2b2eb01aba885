<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>rocketmq-tests</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>rocketmq-client-4-tests</artifactId>
  <name>RaftMQ tests with rocketmq-client 4.9.8</name>

  <properties>
    <rocketmq.version>4.9.8</rocketmq.version>
    <!-- What this client is released with, instead of the broker's versions. -->
    <netty.version>4.1.65.Final</netty.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
      <version>${rocketmq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-tools</artifactId>
      <version>${rocketmq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-acl</artifactId>
      <version>${rocketmq.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- The same suite, except for the package that needs RocketMQ 5's API. -->
    <testSourceDirectory>../client-5/src/test/java</testSourceDirectory>
    <testResources>
      <testResource>
        <directory>../client-5/src/test/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <testExcludes>
            <testExclude>**/v5/**</testExclude>
          </testExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
