name: Bug
description: Rollcall does not behave as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Please do not report vulnerabilities here. Report them privately in the **Security** tab.
  - type: textarea
    id: what
    attributes:
      label: What happens, and what should happen
      description: Include log messages and stack traces. `explain()` or `rollcall explain` shows why an instance was selected or skipped.
    validations:
      required: true
  - type: textarea
    id: reproduce
    attributes:
      label: How to reproduce it
      description: Preferably a test with `MockRegistry`, or `rollcall` commands.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version of Rollcall
      placeholder: 0.1.0, or a commit
    validations:
      required: true
  - type: input
    id: platform
    attributes:
      label: JDK, operating system, and Spring Boot if you use it
      placeholder: JDK 25.0.3, Debian 12, Spring Boot 4.1.0
    validations:
      required: true
  - type: dropdown
    id: registry
    attributes:
      label: Registry
      options:
        - mock-registry, or another registry with the same HTTP contract
        - Consul, etcd, ZooKeeper, Eureka or Nacos
        - Kubernetes or DNS
        - gossip, without a registry
        - your own backend
        - none
    validations:
      required: true
