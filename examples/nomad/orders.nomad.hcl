# Rolls out a Spring Boot application without failed calls. See ../../docs/registries/consul.md.
job "orders" {
  group "app" {
    count = 3
    network {
      port "http" {}
    }
    update {
      max_parallel = 1
      health_check = "checks"
    }
    service { # only Nomad uses this service, to wait for a new instance
      provider = "nomad"
      name     = "orders-check"
      port     = "http"
      check {
        type     = "http"
        path     = "/actuator/health"
        interval = "1s"
        timeout  = "1s"
      }
    }
    task "server" {
      driver       = "raw_exec"
      kill_timeout = "30s" # the default of 5 s aborts requests in progress
      config {
        command = "java"
        args    = ["-jar", "/opt/orders.jar"]
      }
      env {
        SERVER_PORT       = "${NOMAD_PORT_http}"
        ROLLCALL_REGISTRY = "consul://127.0.0.1:8500"
      }
      resources {
        memory = 512
      }
    }
  }
}
