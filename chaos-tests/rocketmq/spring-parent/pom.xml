<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Not RaftMQ's root POM: its managed versions would replace those that a Spring Boot application gets. -->
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <!-- The binder's Spring Cloud Stream fails with the Spring Integration of Boot 3.5. -->
    <version>3.3.13</version>
    <relativePath />
  </parent>
  <groupId>io.raftmq</groupId>
  <artifactId>rocketmq-spring-parent</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>RaftMQ Spring Boot parent</name>
  <description>What the Spring Boot applications need to be tested against a cluster. rocketmq-tests checks their formatting.</description>

  <properties>
    <!-- Boot 3.3 cannot read the class files of Java 25. The tests still run on it. -->
    <java.version>21</java.version>
    <maven.install.skip>true</maven.install.skip>
    <!-- The same as in the root POM. -->
    <errorprone.version>2.54.0</errorprone.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The version that RocketMQ brings. gRPC's POMs give it as a range, which makes Maven search snapshot repositories. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-api</artifactId>
        <version>1.53.0</version>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-core</artifactId>
        <version>1.53.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <profiles>
    <profile>
      <!-- With -Dmaven.test.skip an application builds and runs without the rest of this repository. -->
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <!-- Built first: its jars run the cluster. -->
        <dependency>
          <groupId>io.raftmq</groupId>
          <artifactId>deploy</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
          <type>pom</type>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.raftmq</groupId>
          <artifactId>simulation</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <testResources>
          <testResource>
            <directory>src/test/resources</directory>
          </testResource>
          <testResource>
            <directory>../client-5/src/test/resources</directory>
          </testResource>
        </testResources>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <!-- Shares the cluster harness with the other modules, but not their tests. -->
                  <id>default-testCompile</id>
                  <configuration>
                    <compileSourceRoots>
                      <root>${project.basedir}/src/test/java</root>
                      <root>${project.basedir}/../client-5/src/test/java</root>
                    </compileSourceRoots>
                    <testIncludes>
                      <testInclude>io/raftmq/rocketmq/spring/*.java</testInclude>
                      <testInclude>io/raftmq/rocketmq/Broker*.java</testInclude>
                      <testInclude>io/raftmq/rocketmq/ClientEnvironment.java</testInclude>
                    </testIncludes>
                  </configuration>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <argLine>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true -XX:MetaspaceSize=256m -XX:-UsePerfData -Dkeystore.pkcs12.keyPbeIterationCount=1 -Dcom.google.protobuf.use_unsafe_pre22_gencode=true --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED</argLine>
                <forkedProcessTimeoutInSeconds>900</forkedProcessTimeoutInSeconds>
                <systemPropertyVariables>
                  <raftmq.deploy>${project.basedir}/../../../deploy</raftmq.deploy>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Error Prone, as in the root POM. -->
      <id>lint</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
