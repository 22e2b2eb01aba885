<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>rocketmq-spring-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../spring-parent/pom.xml</relativePath>
  </parent>
  <artifactId>rocketmq-spring-stream-tests</artifactId>
  <name>RaftMQ tests with the Spring Cloud Stream binder</name>
  <description>A module of its own, because the binder and the starter use different versions of rocketmq-client.</description>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.alibaba.cloud</groupId>
      <artifactId>spring-cloud-starter-stream-rocketmq</artifactId>
      <version>2023.0.3.3</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
