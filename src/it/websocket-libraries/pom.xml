<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of LibraryReader and the OkHttp example; scripts/full.d/49-websocket-libraries.sh downloads them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.millrace</groupId>
  <artifactId>websocket-libraries</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <!-- The parent POM of 12.1.17 does not resolve. -->
    <dependency><groupId>org.eclipse.jetty.websocket</groupId><artifactId>jetty-websocket-jetty-client</artifactId><version>12.1.15</version></dependency>
    <dependency><groupId>org.apache.tomcat.embed</groupId><artifactId>tomcat-embed-websocket</artifactId><version>11.0.30</version></dependency>
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId><version>5.5.1</version></dependency>
    <dependency><groupId>org.json</groupId><artifactId>json</artifactId><version>20261213</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>2.23.1</version></dependency>
  </dependencies>
</project>
