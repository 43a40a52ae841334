#!/usr/bin/env bash
# Maven 3.10.2 with spring-boot-maven-plugin 4.1.3: an application that has okhttp-jvm 5.5.1 before okhttp 4.12.0 is built with
# OkHttp 5, but its jar runs with OkHttp 4. The artifacts have different names, so Maven keeps both. Maven 3.10 sets
# project.build.outputTimestamp by default, and with a timestamp, Spring Boot sorts the packaged libraries by file name.
#
# Expected: the jar uses the same OkHttp as Maven's class path, as it does with Maven 3.9.16.
# Seen: Maven's class path always has 5.5.1. The jar from Maven 3.10.2 has 4.12.0, unless the timestamp is set to an empty value.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.1.3</version>
    <relativePath/>
  </parent>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
      <version>5.5.1</version>
    </dependency>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp</artifactId>
      <version>4.12.0</version>
    </dependency>
  </dependencies>
</project>
XML
mkdir -p src/main/java
cat > src/main/java/Finding.java <<'JAVA'
public class Finding {
    public static void main(String[] args) throws Exception {
        // Reflection keeps the compiler from inlining the version.
        System.out.println(okhttp3.OkHttp.class.getField("VERSION").get(null));
    }
}
JAVA

print_versions() {
  rm -rf target
  "apache-maven-$1/bin/mvn" -q -B package spring-boot:repackage dependency:build-classpath -Dmdep.outputFile=target/classpath "${@:2}" >&2
  echo "Maven $*: class path $(java -cp "target/classes:$(cat target/classpath)" Finding), jar $(java -jar target/finding-1.jar)"
}

for version in 3.9.16 3.10.2; do
  mvn -q -B dependency:unpack -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory=.
done
{
  print_versions 3.9.16
  print_versions 3.10.2
  print_versions 3.10.2 -Dproject.build.outputTimestamp=
} | tee seen
diff seen - <<'SEEN'
Maven 3.9.16: class path 5.5.1, jar 5.5.1
Maven 3.10.2: class path 5.5.1, jar 4.12.0
Maven 3.10.2 -Dproject.build.outputTimestamp=: class path 5.5.1, jar 5.5.1
SEEN
