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
      onlyIfUsing: org.springframework.boot.SpringApplication
  - org.openrewrite.maven.AddDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-loadbalancer
      version: latest.release
      onlyIfUsing: org.springframework.boot.SpringApplication
  - org.openrewrite.maven.ChangeDependencyGroupIdAndArtifactId:
      oldGroupId: org.springframework.cloud
      oldArtifactId: spring-cloud-starter-netflix-eureka-client
      newGroupId: io.rollcall
      newArtifactId: ${project.artifactId}
      newVersion: ${project.version}
      changeManagedDependency: false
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
      onlyIfUsing: org.springframework.boot.SpringApplication
  - org.openrewrite.maven.AddDependency:
      groupId: org.springframework.cloud
      artifactId: spring-cloud-starter-loadbalancer
      version: latest.release
      onlyIfUsing: org.springframework.boot.SpringApplication
  - org.openrewrite.maven.ChangeDependencyGroupIdAndArtifactId:
      oldGroupId: org.springframework.cloud
      oldArtifactId: spring-cloud-starter-consul-discovery
      newGroupId: io.rollcall
      newArtifactId: ${project.artifactId}
      newVersion: ${project.version}
      changeManagedDependency: false
