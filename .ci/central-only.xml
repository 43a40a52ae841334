<?xml version="1.0" encoding="UTF-8"?>
<!-- Maven settings that block every repository except Central. Maven 3.10 would contact repositories that dependencies declare. -->
<settings xmlns="http://maven.apache.org/SETTINGS/1.2.0">
  <mirrors>
    <mirror>
      <id>central-only</id>
      <mirrorOf>external:*,!central</mirrorOf>
      <url>http://127.0.0.1:1/</url>
      <blocked>true</blocked>
    </mirror>
  </mirrors>
</settings>
