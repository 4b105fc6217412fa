<?xml version="1.0" encoding="UTF-8"?>
<!-- The pom that is installed with the test broker. The profile "test-broker" of the server's pom fills in the version.
     It has no dependencies: JUnit and Spring are used if the project has them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.millrace</groupId>
  <artifactId>millrace-test</artifactId>
  <version>${project.version}</version>
  <name>Millrace test broker</name>
  <description>A broker of Millrace, an event-streaming server, for an application's tests.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>
</project>
