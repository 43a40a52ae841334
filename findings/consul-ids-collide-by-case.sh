#!/usr/bin/env bash
# Consul 1.8.7 (Debian bullseye's package): an agent distinguishes the case of service ids, but the catalog does not.
#
# Expected: if an agent accepts the ids Web-1 and web-1, callers find both instances.
# Seen: both registrations get status 200, and the agent lists both. The catalog, which callers read, has only one of them.
set -euo pipefail

root=$(cd "$(dirname "$0")/.." && pwd)
dir=$(mktemp -d)
consul=
trap 'kill "$consul" 2>/dev/null || true; rm -rf "$dir"' EXIT
cd "$dir"
"$root/.ci/unpack-debian" consul bullseye "$dir" consul
[[ $(./consul version) == 'Consul v1.8.7'* ]]

api=http://127.0.0.1:28500/v1
./consul agent -dev -node=n1 -bind=127.0.0.1 -http-port=28500 -dns-port=-1 -grpc-port=-1 -server-port=28300 -serf-lan-port=28301 \
  -serf-wan-port=-1 -hcl=disable_update_check=true > consul.log 2>&1 &
consul=$!
until curl -sf "$api/catalog/nodes" | grep -q n1; do kill -0 "$consul"; sleep 0.2; done

# The agent forwards a registration to the catalog before it responds.
register() { # the service, the id and the port
  curl -sf -X PUT -d "{\"Name\": \"$1\", \"ID\": \"$2\", \"Port\": $3}" "$api/agent/service/register"
}
report() { # the service
  echo "$1: $(curl -sf "$api/agent/services" | grep -c "\"Service\": \"$1\"") at the agent," \
    "$(curl -sf "$api/catalog/service/$1" | grep -c '"ServiceID"') in the catalog"
}
register control api-1 8081
register control api-2 8082
register web Web-1 8083
register web web-1 8084
{ report control; report web; } | tee seen
diff seen - <<'SEEN'
control: 2 at the agent, 2 in the catalog
web: 2 at the agent, 1 in the catalog
SEEN
