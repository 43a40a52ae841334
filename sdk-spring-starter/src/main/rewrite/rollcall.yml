# OpenRewrite recipes that migrate an application to Rollcall by changing its dependencies. See docs/guides/migrating.md.
type: specs.openrewrite.org/v1beta/recipe
name: io.rollcall.FromEureka
displayName: Migrate from the Eureka client to Rollcall
description: Replaces the Spring Cloud Eureka starter with the Rollcall starter. Rollcall uses the same registry and reads the existing properties.
preconditions:
  - org.openrewrite.maven.search.FindDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-netflix-eureka-client
recipeList:
  - org.openrewrite.maven.AddDependency:
      groupId: io.rollcall
      artifactId: rollcall-backend-eureka
      version: ${project.version}
      scope: compile
      onlyIfUsing: org.springframework..*
  - org.openrewrite.maven.AddDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-loadbalancer
      version: latest.release
      scope: compile
      onlyIfUsing: org.springframework..*
  - org.openrewrite.maven.ChangeDependencyGroupIdAndArtifactId:
      oldGroupId: org.springframework.cloud
      oldArtifactId: spring-cloud-starter-netflix-eureka-client
      newGroupId: io.rollcall
      newArtifactId: ${project.artifactId}
      newVersion: ${project.version}
      changeManagedDependency: false
  # AddDependency skips a pom whose module has no Spring sources that OpenRewrite can parse, such as a parent pom. If a
  # dependency is still missing, these steps insert it before the starter.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      dotAll: true
      find: '\A(?!.*>rollcall-backend-eureka<)(.*?)(\s*)<dependency>(?=(\s*)(?:<groupId>[^<]*</groupId>\s*)?<artifactId>${project.artifactId}<)'
      replace: '$1$2<dependency>$3<groupId>io.rollcall</groupId>$3<artifactId>rollcall-backend-eureka</artifactId>$3<version>${project.version}</version>$2</dependency>$2<dependency>'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      dotAll: true
      find: '\A(?!.*>spring-cloud-starter-loadbalancer<)(.*?)(\s*)<dependency>(?=(\s*)(?:<groupId>[^<]*</groupId>\s*)?<artifactId>${project.artifactId}<)'
      replace: '$1$2<dependency>$3<groupId>org.springframework.cloud</groupId>$3<artifactId>spring-cloud-starter-loadbalancer</artifactId>$2</dependency>$2<dependency>'
---
type: specs.openrewrite.org/v1beta/recipe
name: io.rollcall.FromConsul
displayName: Migrate from the Consul client to Rollcall
description: Replaces the Spring Cloud Consul starter with the Rollcall starter. Rollcall uses the same registry and reads the existing properties.
preconditions:
  - org.openrewrite.maven.search.FindDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-consul-discovery
recipeList:
  - org.openrewrite.maven.AddDependency:
      groupId: io.rollcall
      artifactId: rollcall-backend-consul
      version: ${project.version}
      scope: compile
      onlyIfUsing: org.springframework..*
  - org.openrewrite.maven.AddDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-loadbalancer
      version: latest.release
      scope: compile
      onlyIfUsing: org.springframework..*
  - org.openrewrite.maven.ChangeDependencyGroupIdAndArtifactId:
      oldGroupId: org.springframework.cloud
      oldArtifactId: spring-cloud-starter-consul-discovery
      newGroupId: io.rollcall
      newArtifactId: ${project.artifactId}
      newVersion: ${project.version}
      changeManagedDependency: false
  # AddDependency skips a pom whose module has no Spring sources that OpenRewrite can parse, such as a parent pom. If a
  # dependency is still missing, these steps insert it before the starter.
  - org.openrewrite.text.FindAndReplace:
      regex: true
      dotAll: true
      find: '\A(?!.*>rollcall-backend-consul<)(.*?)(\s*)<dependency>(?=(\s*)(?:<groupId>[^<]*</groupId>\s*)?<artifactId>${project.artifactId}<)'
      replace: '$1$2<dependency>$3<groupId>io.rollcall</groupId>$3<artifactId>rollcall-backend-consul</artifactId>$3<version>${project.version}</version>$2</dependency>$2<dependency>'
  - org.openrewrite.text.FindAndReplace:
      regex: true
      dotAll: true
      find: '\A(?!.*>spring-cloud-starter-loadbalancer<)(.*?)(\s*)<dependency>(?=(\s*)(?:<groupId>[^<]*</groupId>\s*)?<artifactId>${project.artifactId}<)'
      replace: '$1$2<dependency>$3<groupId>org.springframework.cloud</groupId>$3<artifactId>spring-cloud-starter-loadbalancer</artifactId>$2</dependency>$2<dependency>'
