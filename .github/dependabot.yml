version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # One pull request updates all build and test dependencies. Dependencies of users get one each.
      build:
        dependency-type: development
      plugins:
        patterns: ['*-maven-plugin', 'org.apache.maven.plugins:*']
    ignore:
      # 2.43 and newer need JDK 21; the build passes on 17.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ['>=2.43']
      # An update reformats every file: do it by hand, in a separate commit.
      - dependency-name: com.palantir.javaformat:palantir-java-format
      # docs/reference/versioning.md names the supported Spring versions.
      - dependency-name: org.springframework.*
        update-types: ['version-update:semver-major', 'version-update:semver-minor']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
