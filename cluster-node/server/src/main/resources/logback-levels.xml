<?xml version="1.0" encoding="UTF-8"?>
<!-- Default levels: one line when a node starts, joins or leaves, plus all warnings and errors. -->
<included>
  <!-- The encoders that CONVERGE_LOG selects. Each ignores the other's settings. -->
  <property name="encoder.text" value="ch.qos.logback.classic.encoder.PatternLayoutEncoder"/>
  <property name="encoder.json" value="ch.qos.logback.classic.encoder.JsonEncoder"/>
  <logger name="org.apache.pekko" level="WARN"/>
  <logger name="com.zaxxer.hikari.HikariDataSource" level="WARN"/>
  <logger name="slick" level="WARN"/>
  <!-- Converge logs an unreachable peer once. These loggers would report every failed connection. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="org.apache.pekko.remote.artery.Association" level="ERROR"/>
  <logger name="org.apache.pekko.remote.artery.ArteryTransport" level="ERROR"/>
  <logger name="org.apache.pekko.io.TcpListener" level="OFF"/>
  <logger name="dev.converge" level="${converge.log.level:-INFO}"/>
</included>
