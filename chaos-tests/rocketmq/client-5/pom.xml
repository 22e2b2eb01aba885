<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>rocketmq-tests</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>rocketmq-client-5-tests</artifactId>
  <name>RaftMQ tests with rocketmq-client 5.5.0</name>

  <properties>
    <rocketmq.version>5.5.0</rocketmq.version>
    <!-- What this client is released with, instead of the broker's versions. -->
    <netty.version>4.1.130.Final</netty.version>
    <protobuf.version>3.20.1</protobuf.version>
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
  </dependencies>
</project>
