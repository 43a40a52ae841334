openapi: 3.1.0
info:
  title: Rollcall registry
  version: 1.3.0
  summary: An API for registering services, renewing their leases and discovering their instances.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    The native wire protocol of Rollcall. This file is the authoritative definition.

    **Revisions.** One counter numbers all changes. When a service changes, only that service gets a new, higher revision. An
    empty service keeps its last revision, and a service that was never registered has revision 0. Above 10,000 empty services,
    the registry evicts the service that has been empty longest. Unknown services then report the highest evicted revision.

    **Incarnations.** An incarnation is one run of a registry, identified by a random ID. Every response carries that ID in the
    `X-Rollcall-Incarnation` header. Lists and snapshot events also contain the ID. Revisions restart with each incarnation, so
    revisions from different incarnations are not comparable.

    **Not known yet.** A registry, such as a relay, may get instances from an upstream registry. Until the upstream registry has
    reported a service, a query for that service returns status 202 instead of an empty list. If the upstream registry does not
    respond, the query returns status 424. Event streams omit the service until its instances are known.

    **Compression.** If the client sends `Accept-Encoding: gzip`, the registry compresses event streams and lists of five or more
    instances.

    **Leases.** The registry removes an instance `ttlMillis` after its last heartbeat. If the registry's process was paused, every
    lease is extended to one full TTL.

    **Self-preservation.** When many leases would expire together, a network failure is more likely than many crashes. The
    registry suspends expiry if more than 15% of all leases, and at least two, would expire within one TTL. It also suspends
    expiry for a service of three or more instances if more than 50% of its leases would expire. The affected instances are marked
    as `suspect` until their heartbeats resume or a time limit (5 minutes by default) elapses.

    **Generations.** Each process registers with a higher generation than its predecessor. An older generation cannot renew,
    change or remove the registration of a newer generation, unless the newer lease is overdue. If generations are timestamps, a
    clock that ran ahead produces a generation that is too high. When the registry rejects a registration, the `registered` field
    therefore gives the generation and age of the current owner. If the owner's registration is older than the rejected process,
    that process is the successor and may retry with a higher generation.

    **Limits.** Besides the limits in the command line's reference, the mock registry and the relay have these:

    | Resource | Limit | When exceeded |
    |---|---|---|
    | request line and headers | 256 KiB, 200 header lines, `requestTimeout` (30 s) | 400, and the connection is closed |
    | slow readers | at least 64 KiB/s after `requestTimeout`; for event streams, some progress every `streamStallTimeout` (30 s) | The connection is closed. |
    | connections without a complete request | half of the connection limit, and one per 64 KiB of heap | The longest-waiting connection is closed. |
    | memory for incomplete requests | 7.5% of the heap | The longest-waiting connection is closed. |
    | idle time of a connection | 2 min | The connection is closed. |
    | records of removed instances | 32 per service and 20,000 in total, kept for 2 lease durations | The oldest records are evicted. |
    | unread responses and events | 15% of the heap | The slowest connection is closed, or 429. |
    | open web UI pages | 16 | 503 |
    | unwritten access log lines | 2,000 | Lines are dropped, and their count is logged. |
    | recorded requests (`requests()`) | 10,000 (`journalSize`), 8 MiB, and an estimated 1/64 of the heap | The oldest requests are evicted. |
    | XML from other registries' clients | 16 levels, with no DTD or custom entities | 400 |
    | lists of all instances for those clients | 32 MiB, and 1/16 of the heap | 507 |
    | blocking queries of those clients | as many as event streams, with up to 8 KiB of headers | The registry responds immediately. |
servers:
  - url: /
  - url: /relayed
    description: >-
      Relays use this prefix to send requests on behalf of their instances. A relay cannot remove an instance that sends its
      heartbeats directly to this registry. A registration that came only from a relay is not forwarded to another relay.
security:
  - {}
  - token: []
paths:
  /services/register:
    post:
      operationId: register
      summary: Registers an instance, replacing any instance with the same ID.
      description: >-
        An unchanged registration renews the lease without creating a revision. If any value is invalid, nothing is registered.
        Unknown fields are ignored.
      requestBody:
        required: true
        description: The body is limited to 64 KiB and 16 nesting levels, and must not contain duplicate fields.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Registration'}
            example: {serviceName: orders, ip: 10.0.0.5, port: 8080, metadata: {version: 1.4.0, env: prod, zone: eu-1a, weight: 100}, generation: 3}
      responses:
        '201':
          description: The instance is registered with a lease of one TTL.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Lease'}
        '400': {$ref: '#/components/responses/Problem'}
        '409': {$ref: '#/components/responses/Problem'}
        '413': {$ref: '#/components/responses/Problem'}
        '415': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
        '507': {$ref: '#/components/responses/Problem'}
  /services/{service}/instances/{id}/heartbeat:
    parameters:
      - {$ref: '#/components/parameters/Service'}
      - {$ref: '#/components/parameters/InstanceId'}
    put:
      operationId: heartbeat
      summary: Extends the lease of an instance to one TTL from now.
      description: >-
        A status change creates a revision and is pushed to subscribers. If the request contains no status, the status stays the
        same. If the generation is newer than the registered generation, the response is 404 and the process must register first.
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Heartbeat'}
      responses:
        '204': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Problem'}
        '404': {$ref: '#/components/responses/Problem'}
        '409': {$ref: '#/components/responses/Problem'}
        '413': {$ref: '#/components/responses/Problem'}
        '415': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/heartbeats:
    put:
      operationId: heartbeats
      summary: Extends the leases of several instances to one TTL from now.
      description: >-
        This request does not change any status. A request without a body renews the instances that the previous request for the
        same group listed.
      parameters:
        - name: group
          in: query
          required: true
          description: A client-chosen name for this set of instances, such as a hash of their IDs.
          schema: {$ref: '#/components/schemas/InstanceId'}
      requestBody:
        required: false
        description: The body is limited to 64 KiB.
        content:
          application/json:
            schema:
              type: object
              required: [heartbeats]
              properties:
                heartbeats:
                  type: array
                  items: {$ref: '#/components/schemas/Renewal'}
      responses:
        '200':
          description: >-
            The listed instances were not renewed, because they are unregistered or have a different generation. Send an
            individual heartbeat to learn the reason. All other instances were renewed.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content:
            application/json:
              schema:
                type: object
                required: [refused]
                properties:
                  refused:
                    type: array
                    minItems: 1
                    items: {$ref: '#/components/schemas/Renewal'}
        '204': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Problem'}
        '404': {$ref: '#/components/responses/Problem'}
        '413': {$ref: '#/components/responses/Problem'}
        '415': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/{service}/instances/{id}:
    parameters:
      - {$ref: '#/components/parameters/Service'}
      - {$ref: '#/components/parameters/InstanceId'}
    delete:
      operationId: deregister
      summary: Removes an instance.
      parameters:
        - name: generation
          in: query
          description: The generation of the sender. If omitted, the instance is removed regardless of its generation.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        '204': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Problem'}
        '404': {$ref: '#/components/responses/Problem'}
        '409': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services:
    get:
      operationId: services
      summary: Lists the services that have instances.
      responses:
        '200':
          description: The services, sorted by name.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Services'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/{service}/instances:
    parameters:
      - {$ref: '#/components/parameters/Service'}
    get:
      operationId: instances
      summary: Lists the registered instances of a service, regardless of their status.
      description: >-
        An unknown service returns an empty list, not an error. Every query parameter except `status` filters by metadata, as in
        `?version=2.0.0&env=prod`. An instance must match all filters. A repeated parameter matches any of its values.
      parameters:
        - name: status
          in: query
          schema: {$ref: '#/components/schemas/Status'}
        - name: metadata
          in: query
          style: form
          explode: true
          schema:
            type: object
            additionalProperties: {type: string}
        - name: If-None-Match
          in: header
          description: The ETag of an earlier response.
          schema: {type: string}
      responses:
        '200':
          description: The instances, sorted by ID.
          headers:
            X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Instances'}
        '202': {$ref: '#/components/responses/NotKnownYet'}
        '304':
          description: Nothing has changed since the response with this ETag.
          headers:
            X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}
            ETag: {$ref: '#/components/headers/ETag'}
        '400': {$ref: '#/components/responses/Problem'}
        '424': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/leases:
    get:
      operationId: leases
      summary: Lists the leases of the instances of the named services.
      description: This endpoint is intended for operators. Clients do not need it, because they are notified when an instance is removed.
      parameters:
        - name: service
          in: query
          required: true
          description: The names of 1 to 1,024 distinct services. An unknown service has no leases.
          style: form
          explode: true
          schema:
            type: array
            minItems: 1
            maxItems: 1024
            items: {$ref: '#/components/schemas/ServiceName'}
      responses:
        '200':
          description: The services in query order, each with its leases sorted by instance ID.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Leases'}
        '400': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/events:
    get:
      operationId: events
      summary: Streams the latest snapshot of each named service, initially and after each change.
      description: |
        Each event has the name `snapshot`, the service's revision as its ID, and one `Instances` object as its data. Event IDs
        never decrease within a stream. A slow client may skip snapshots, but always receives the latest snapshot. When a service
        loses its last instance, the registry sends an empty list. A service is omitted until its instances are known.

        **Changes.** With `changes=true`, the registry may also send events named `changes`, whose data is one `Changes` object.
        That object describes the difference from the service's previous event, whose revision is given in `since`. The first
        event for a service is always a snapshot. The registry also sends a snapshot if there are too many changes.

        The registry sends the comment `: beat` every few seconds, so that clients can distinguish an idle stream from a dead
        connection. If a client stops reading for too long, the registry closes the connection.

        **Resuming.** If the client sends `Last-Event-ID`, the stream starts with only the services that have a higher revision.
        Send this header only for the same set of services, and together with `X-Rollcall-Incarnation`. If the incarnation
        differs, the registry ignores the ID and sends all services. If the client sends no incarnation, the registry accepts any
        ID up to its current revision.
      parameters:
        - name: service
          in: query
          required: true
          description: The names of 1 to 1,024 distinct services.
          style: form
          explode: true
          schema:
            type: array
            minItems: 1
            maxItems: 1024
            items: {$ref: '#/components/schemas/ServiceName'}
        - name: changes
          in: query
          description: Whether the client accepts incremental `changes` events.
          schema: {type: boolean, default: false}
        - name: Last-Event-ID
          in: header
          schema: {type: integer, format: int64, minimum: 0}
        - name: X-Rollcall-Incarnation
          in: header
          description: The incarnation in which the client received Last-Event-ID.
          schema: {type: string}
      responses:
        '200':
          description: The event stream. When the registry stops, the stream ends with a `retry` field.
          headers:
            X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}
            X-Accel-Buffering: {description: Always `no`. It keeps nginx from buffering events., schema: {type: string}}
          content:
            text/event-stream:
              schema: {type: string}
        '400': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /healthz:
    get: {operationId: healthz, summary: Checks that the process is alive., responses: {'200': {$ref: '#/components/responses/Probe'}, '503': {$ref: '#/components/responses/Problem'}}}
  /readyz:
    get: {operationId: readyz, summary: Checks that the registry is accepting requests., responses: {'200': {$ref: '#/components/responses/Probe'}, '503': {$ref: '#/components/responses/Problem'}}}
  /metrics:
    get:
      operationId: metrics
      summary: Returns the metrics for Prometheus.
      responses:
        '200':
          description: The metrics in the Prometheus text format, version 0.0.4.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {text/plain: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
  /openapi.yaml:
    get:
      operationId: contract
      summary: Returns this OpenAPI document.
      responses:
        '200':
          description: The document in OpenAPI 3.1 format.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {application/yaml: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
  /:
    get:
      operationId: page
      summary: Returns the web UI, which shows the registered instances.
      responses:
        '200':
          description: The HTML page.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: Required only if the registry was started with a token.}
  parameters:
    Service:
      name: service
      in: path
      required: true
      schema: {$ref: '#/components/schemas/ServiceName'}
    InstanceId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/InstanceId'}
  headers:
    Incarnation:
      description: The ID of the registry's current run.
      required: true
      schema: {type: string, minLength: 1}
    ETag:
      description: >-
        A strong ETag that is unique to the incarnation and the service's revision. The format is
        `"incarnation-revision"`, so clients can derive the ETag from a pushed snapshot.
      required: true
      schema: {type: string, pattern: '^"[^"]+"$'}
  responses:
    Done:
      description: The request succeeded.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
    Probe:
      description: The probe succeeded.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/json:
          schema:
            type: object
            required: [status]
            properties: {status: {const: UP}}
    NotKnownYet:
      description: >-
        The upstream registry has not reported the service yet. Retry the request. Each request waits for up to one second.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Problem:
      description: >-
        The request was rejected. The status gives the reason: invalid value or JSON (400), missing or wrong token (401), unknown
        instance or path (404), wrong method (405), body timeout (408), newer generation registered (409), body too large (413),
        body not JSON (415), host name not allowed (421), upstream registry not responding (424), no memory for subscriptions or
        unread responses (429), internal error (500), stopping or too many subscribers (503), registry full (507).
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
  schemas:
    ServiceName:
      description: The names `.` and `..` are invalid because they are special in URLs. Colons and `@` are allowed for Dubbo and Nacos names.
      type: string
      pattern: '^(?!\.{1,2}$)[A-Za-z0-9._:@-]{1,128}$'
    InstanceId:
      description: The IDs `.` and `..` are invalid because they are special in URLs.
      type: string
      pattern: '^(?!\.{1,2}$)[A-Za-z0-9._-]{1,128}$'
    Host:
      description: >-
        A host name, an IPv4 address, or an IPv6 address without brackets or scope. Unspecified, link-local, multicast and
        broadcast addresses are rejected, but loopback addresses are allowed. A host name that ends in a numeric label is
        rejected.
      type: string
      maxLength: 253
      anyOf:
        - title: Host name
          pattern: '^(?!(.*\.)?([0-9]+|0[xX][0-9A-Fa-f]*)\.?$)[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?(\.[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?)*\.?$'
        - title: IPv4 address
          pattern: '^(?!0\.|169\.254\.|22[4-9]\.|23[0-9]\.|255\.255\.255\.255$)((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\.(?!$)|$)){4}$'
        - title: IPv6 address (roughly)
          pattern: '^(?=.*:)[0-9A-Fa-f:.]{2,45}$'
    Port: {type: integer, minimum: 1, maximum: 65535}
    Status: {type: string, enum: [STARTING, UP, DRAINING, DOWN]}
    Generation:
      description: A number that increases each time the instance's process starts.
      type: integer
      format: int64
      minimum: 0
    Timestamp:
      description: The time in milliseconds since the epoch. The registry uses timestamps only for display.
      type: integer
      format: int64
      minimum: 0
    MetadataKey: {type: string, minLength: 1, maxLength: 128, pattern: '^[^\x00-\x1f\x7f-\x9f]*$'}
    MetadataValue: {type: string, maxLength: 1024, pattern: '^[^\x00-\x1f\x7f-\x9f]*$'}
    Registration:
      type: object
      required: [serviceName, ip, port]
      properties:
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        ip: {$ref: '#/components/schemas/Host'}
        port: {$ref: '#/components/schemas/Port'}
        instanceId:
          description: >-
            The instance ID, which is unique within the service. The default ID combines the service, address and port, as in
            `orders-10.0.0.5-8080`.
          oneOf: [{$ref: '#/components/schemas/InstanceId'}, {type: 'null'}]
        secure: {type: [boolean, 'null'], default: false}
        status:
          oneOf: [{$ref: '#/components/schemas/Status'}, {type: 'null'}]
          default: UP
        generation:
          oneOf: [{$ref: '#/components/schemas/Generation'}, {type: 'null'}]
          default: 0
        timestamp:
          description: The registration time. The default is the registry's current time.
          oneOf: [{$ref: '#/components/schemas/Timestamp'}, {type: 'null'}]
        metadata:
          description: Numbers and booleans are stored as strings, exactly as written. `weight` is an integer from 0 to 10,000, where 0 means no new traffic.
          type: [object, 'null']
          maxProperties: 64
          propertyNames: {$ref: '#/components/schemas/MetadataKey'}
          additionalProperties:
            oneOf: [{$ref: '#/components/schemas/MetadataValue'}, {type: number}, {type: boolean}]
          properties:
            weight:
              oneOf:
                - {type: string, pattern: '^([0-9]|[1-9][0-9]{1,3}|10000)$'}
                - {type: integer, minimum: 0, maximum: 10000}
    Lease:
      type: object
      required: [instanceId, ttlMillis, heartbeatMillis, generation, timestamp]
      properties:
        instanceId: {$ref: '#/components/schemas/InstanceId'}
        ttlMillis: {type: integer, format: int64, minimum: 1}
        heartbeatMillis: {type: integer, format: int64, minimum: 1}
        generation: {$ref: '#/components/schemas/Generation'}
        timestamp: {$ref: '#/components/schemas/Timestamp'}
    Renewal:
      type: object
      required: [serviceName, instanceId]
      properties:
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        instanceId: {$ref: '#/components/schemas/InstanceId'}
        generation: {type: integer, format: int64}
    Heartbeat:
      type: object
      properties:
        status:
          oneOf: [{$ref: '#/components/schemas/Status'}, {type: 'null'}]
        generation:
          oneOf: [{$ref: '#/components/schemas/Generation'}, {type: 'null'}]
        timestamp:
          oneOf: [{$ref: '#/components/schemas/Timestamp'}, {type: 'null'}]
    Instance:
      type: object
      required: [instanceId, serviceName, ip, port, secure, status, generation, timestamp, metadata]
      properties:
        instanceId: {$ref: '#/components/schemas/InstanceId'}
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        ip: {$ref: '#/components/schemas/Host'}
        port: {$ref: '#/components/schemas/Port'}
        secure: {type: boolean}
        status: {$ref: '#/components/schemas/Status'}
        suspect:
          description: If present, this field is true. The instance's lease is overdue, but the registry still lists it, for example during self-preservation.
          type: boolean
        generation: {$ref: '#/components/schemas/Generation'}
        timestamp: {$ref: '#/components/schemas/Timestamp'}
        metadata:
          type: object
          maxProperties: 64
          propertyNames: {$ref: '#/components/schemas/MetadataKey'}
          additionalProperties: {$ref: '#/components/schemas/MetadataValue'}
    Instances:
      type: object
      required: [serviceName, revision, incarnation, instances]
      properties:
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        revision: {type: integer, format: int64, minimum: 0}
        incarnation: {type: string, minLength: 1}
        instances:
          type: array
          items: {$ref: '#/components/schemas/Instance'}
        departures:
          description: >-
            Up to 32 recently removed instances, oldest first. Each entry is kept for at least two TTLs, or until the instance
            registers again. The field is absent if the list is empty.
          type: array
          maxItems: 32
          items:
            type: object
            required: [instanceId, generation, reason]
            properties:
              instanceId: {$ref: '#/components/schemas/InstanceId'}
              generation: {$ref: '#/components/schemas/Generation'}
              reason:
                description: >-
                  `deregistered` means that the instance was removed. `drained` means that it was removed while DRAINING.
                  `expired` means that its lease expired. `ended` means that a test forced the expiry, so clients must not retain
                  the instance.
                type: string
                enum: [deregistered, drained, expired, ended]
    Changes:
      description: The changes to apply to the instance list at revision `since`.
      type: object
      required: [serviceName, revision, since, changed, removed]
      properties:
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        revision: {type: integer, format: int64, minimum: 1}
        since: {type: integer, format: int64, minimum: 0}
        changed:
          description: The complete data of each added or modified instance.
          type: array
          items: {$ref: '#/components/schemas/Instance'}
        removed:
          description: The removed instances.
          type: array
          items:
            type: object
            required: [instanceId]
            properties:
              instanceId: {$ref: '#/components/schemas/InstanceId'}
              reason:
                description: The reason, with the same values as in `departures`. The field is absent if the registry no longer knows the reason.
                type: string
                enum: [deregistered, drained, expired, ended]
    Leases:
      type: object
      required: [incarnation, ttlMillis, heartbeatMillis, services]
      properties:
        incarnation: {type: string, minLength: 1}
        ttlMillis: {type: integer, format: int64, minimum: 1}
        heartbeatMillis: {type: integer, format: int64, minimum: 1}
        services:
          type: array
          items:
            type: object
            required: [serviceName, leases]
            properties:
              serviceName: {$ref: '#/components/schemas/ServiceName'}
              leases:
                type: array
                items:
                  type: object
                  required: [instanceId, silentMillis, leftMillis]
                  properties:
                    instanceId: {$ref: '#/components/schemas/InstanceId'}
                    silentMillis:
                      description: Time since the last registration or heartbeat.
                      type: integer
                      format: int64
                      minimum: 0
                    leftMillis:
                      description: Time until the lease expires, unless it is renewed.
                      type: integer
                      format: int64
                      minimum: 0
    Services:
      type: object
      required: [revision, incarnation, services]
      properties:
        revision:
          description: The revision of the newest change of any service.
          type: integer
          format: int64
          minimum: 0
        incarnation: {type: string, minLength: 1}
        services:
          type: array
          items:
            type: object
            required: [name, instances, revision]
            properties:
              name: {$ref: '#/components/schemas/ServiceName'}
              instances: {description: Number of instances., type: integer, minimum: 1}
              revision: {type: integer, format: int64, minimum: 1}
    Problem:
      description: An RFC 9457 error response, extended with the invalid field, its rule and a suggested action.
      type: object
      required: [type, title, status, detail, action]
      properties:
        type:
          type: string
          enum:
            - urn:rollcall:problem:not-known-yet
            - urn:rollcall:problem:source-silent
            - urn:rollcall:problem:not-known # the emulated APIs use this type instead of the two previous types
            - urn:rollcall:problem:invalid-value
            - urn:rollcall:problem:malformed-json
            - urn:rollcall:problem:malformed-body
            - urn:rollcall:problem:unauthorized
            - urn:rollcall:problem:unknown-path
            - urn:rollcall:problem:unknown-instance
            - urn:rollcall:problem:method-not-allowed
            - urn:rollcall:problem:body-too-slow
            - urn:rollcall:problem:older-generation
            - urn:rollcall:problem:body-too-large
            - urn:rollcall:problem:unsupported-media-type
            - urn:rollcall:problem:unknown-host
            - urn:rollcall:problem:foreign-page
            - urn:rollcall:problem:too-many-subscriptions
            - urn:rollcall:problem:too-much-unsent
            - urn:rollcall:problem:internal-error
            - urn:rollcall:problem:too-many-subscribers
            - urn:rollcall:problem:stopping
            - urn:rollcall:problem:registry-full
            - urn:rollcall:problem:injected-fault # used only for injected faults
            - urn:rollcall:problem:left-out # used only by the emulated Eureka, Consul and Nacos APIs
        title: {type: string}
        status: {type: integer, minimum: 202, maximum: 599}
        detail: {type: string}
        field: {type: string}
        rule: {type: string}
        action: {type: string}
        registered:
          description: The current owner of the instance ID, if the registration was rejected because its generation is older.
          type: object
          required: [generation, ageMillis, leftMillis]
          properties:
            generation: {$ref: '#/components/schemas/Generation'}
            ageMillis: {description: How long the owner has been registered without interruption., type: integer, format: int64, minimum: 0}
            leftMillis: {description: The remaining time of the owner's lease., type: integer, format: int64, minimum: 0}
