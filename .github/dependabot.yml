version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # One pull request updates all build and test dependencies. Each runtime dependency gets its own pull request.
      build:
        dependency-type: development
      plugins:
        patterns: ['*-maven-plugin', 'org.apache.maven.plugins:*']
    ignore:
      # A formatter update reformats every file, so update it by hand in a separate commit.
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
