# Recipes for OpenRewrite, which move applications to Rollcall by their dependencies. docs/guides/migrating.md has the command.
type: specs.openrewrite.org/v1beta/recipe
name: io.rollcall.FromEureka
displayName: Move from Eureka's client to Rollcall
description: Replaces the starter of Eureka's client by Rollcall's, which uses the same registry and reads the same settings.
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
displayName: Move from Consul's client to Rollcall
description: Replaces the starter of Consul's client by Rollcall's, which uses the same registry and reads the same settings.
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
