<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds the release archive; run by deploy/pom.xml. The same files stay unpacked in target/archive, for the Dockerfile. -->
<project name="archive" default="archive" basedir="..">
  <property name="name" value="raftmq-${version}" />
  <property name="stage" location="target/archive" />
  <property name="archive" location="target/${name}.tar.gz" />

  <condition property="reuse">
    <and>
      <istrue value="${prebuilt}" />
      <available file="${archive}.sha256" />
    </and>
  </condition>

  <property name="programs" value="bin/raftmq bin/cluster bin/class-cache bin/quickstart container/entrypoint" />

  <target name="archive" unless="reuse">
    <delete dir="${stage}" />
    <delete>
      <fileset dir="target" includes="raftmq-*.tar.gz*" />
    </delete>

    <copy todir="${stage}/bin">
      <fileset dir="." includes="raftmq raftmq.cmd cluster class-cache quickstart lib/*" />
    </copy>
    <copy todir="${stage}">
      <fileset dir="archive" includes="README.txt NOTICE conf/* licenses/*" />
      <fileset dir="." includes="monitoring/** systemd/** haproxy/** container/** helm/**" />
      <fileset dir=".." includes="LICENSE ARCHITECTURE.md CHANGELOG.md CONTRIBUTING.md docs/**" />
    </copy>
    <copy file="../LICENSE" tofile="${stage}/licenses/Apache-2.0.txt" />
    <chmod perm="755" dir="${stage}" includes="${programs}" />

    <exec executable="${java.home}/bin/java" failonerror="true">
      <arg value="-XX:TieredStopAtLevel=1" />
      <arg file="archive/LinkedFiles.java" />
      <arg file=".." />
      <arg file="${stage}" />
    </exec>

    <!-- The container files name paths from the root of a checkout. -->
    <replace dir="${stage}/container" encoding="UTF-8">
      <replacefilter token="deploy/target/archive/" value="" />
      <replacefilter token="deploy/container/" value="container/" />
      <replacefilter token="context: ../.." value="context: .." />
    </replace>

    <exec executable="${java.home}/bin/java" failonerror="true">
      <arg value="-XX:TieredStopAtLevel=1" />
      <arg file="archive/Libraries.java" />
      <arg file="archive/libraries.txt" />
      <arg file="${stage}" />
      <arg value="${version}" />
      <arg value="${jars}" />
      <arg file="${repository}" />
    </exec>

    <tar destfile="${archive}" compression="gzip" longfile="posix">
      <tarfileset dir="${stage}" prefix="${name}" includes="${programs}" filemode="755" />
      <tarfileset dir="${stage}" prefix="${name}" excludes="${programs}" />
    </tar>
    <checksum file="${archive}" algorithm="SHA-256" fileext=".sha256" pattern="{0}  {1}" />
  </target>
</project>
