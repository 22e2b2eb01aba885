<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>rocketmq-spring-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../spring-parent/pom.xml</relativePath>
  </parent>
  <artifactId>rocketmq-spring-example</artifactId>
  <name>RaftMQ example with rocketmq-spring-boot-starter</name>
  <description>A Spring Boot application written for RocketMQ. It has no RaftMQ dependency.</description>

  <properties>
    <!-- RocketMQ's client otherwise logs under the home directory. -->
    <spring-boot.run.jvmArguments>-Drocketmq.log.root=target/logs</spring-boot.run.jvmArguments>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-spring-boot-starter</artifactId>
      <version>2.3.6</version>
    </dependency>
  </dependencies>
</project>
