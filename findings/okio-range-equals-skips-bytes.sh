#!/usr/bin/env bash
# Okio 3.18.2 (com.squareup.okio:okio-jvm): if bytesOffset is not 0, BufferedSource.rangeEquals(offset, bytes, bytesOffset, byteCount)
# does not compare the end of the range. Code that compares a stream with a ByteString in chunks therefore misses differences.
#
# Expected: "def" equals the last three bytes of "abcdef", and "dez" does not.
# Seen: Okio 3.9.0 prints "true false". Okio 3.13.0 and 3.18.2 print "true true".
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.squareup.okio</groupId>
      <artifactId>okio-jvm</artifactId>
      <version>${okio.version}</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import okio.Buffer;
import okio.ByteString;

public class Finding {
    public static void main(String[] args) {
        ByteString bytes = ByteString.encodeUtf8("abcdef");
        System.out.println(new Buffer().writeUtf8("def").rangeEquals(0, bytes, 3, 3)
                + " " + new Buffer().writeUtf8("dez").rangeEquals(0, bytes, 3, 3));
    }
}
JAVA
for version in 3.9.0 3.13.0 3.18.2; do
  mvn -q -B dependency:copy-dependencies -Dokio.version=$version -DoutputDirectory=$version
  echo "$version: $(java -cp "$version/*" Finding.java)" | tee -a seen
done
diff seen - <<'TEXT'
3.9.0: true false
3.13.0: true true
3.18.2: true true
TEXT
