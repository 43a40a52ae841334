openapi: 3.1.0
info:
  title: Rollcall registry
  version: 1.3.0
  summary: Services register, send heartbeats and are discovered.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    The native wire contract of Rollcall. This file is its only source.

    **Revisions.** One counter numbers all changes. A change of a service gives only that service a new, higher revision. A
    service without instances keeps its last revision; a service that was never registered has 0. (Beyond 10,000 empty services,
    the longest empty one is forgotten; unknown services then report its last revision.)

    **Incarnations.** Each start of a registry is an incarnation with a random id. Every response has it in the header
    `X-Rollcall-Incarnation`, and every list and event contains it. Revisions start again with each incarnation, so they are only
    comparable within the same one.

    **Not known yet.** A registry may follow another one, as a relay does. Until that has told of a service, nothing says that it has no
    instance: its list has the status 202 in place of an empty list, or 424 if the other registry does not respond, and event streams
    leave it out. Before version 1.3, the list was empty then.

    **Compression.** Event streams and lists of five or more instances are compressed with gzip for clients that accept it
    (`Accept-Encoding`). Registries before version 1.2 never compress.

    **Leases.** An instance is removed `ttlMillis` after its last heartbeat. If the registry itself was paused, every
    instance gets one more ttl.

    **Preservation.** Nothing expires while more than 15 % of all leases (and more than one) would expire within a ttl, or more
    than half of a service with three or more instances: lost heartbeats are more likely than so many crashes. Such instances are
    listed with `suspect` until heartbeats arrive again, but not longer than a limit (5 min by default).

    **Generations.** A process starts with a higher generation than its predecessor. An older generation can neither renew,
    change nor remove a newer one, until the newer one's lease is overdue. If generations are times, a clock that ran ahead causes
    a generation that is too high. So when a registration is refused, `registered` says which generation has the id, and for how
    long. If that is longer than the refused process has existed, the process is the successor and may register with a higher one.
servers:
  - url: /
  - url: /relayed
    description: >-
      For relays, on behalf of instances that send their heartbeats to them. An instance that sends its own requests here is not
      removed by a relay, and is not handed on to another relay if only a relay has registered it.
security:
  - {}
  - token: []
paths:
  /services/register:
    post:
      operationId: register
      summary: Registers an instance, or at once replaces the instance with the same id.
      description: >-
        A registration without changes renews the lease, without a new revision. Nothing is registered if a value is
        invalid. Unknown fields are ignored.
      requestBody:
        required: true
        description: At most 64 KiB and 16 levels, without duplicate fields.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Registration'}
            example: {serviceName: orders, ip: 10.0.0.5, port: 8080, metadata: {version: 1.4.0, env: prod, zone: eu-1a, weight: 100}, generation: 3}
      responses:
        '201':
          description: Registered, with a lease of one ttl.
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
      summary: Renews the lease of an instance to one ttl from now.
      description: >-
        A new status is a change: it gets a revision and is pushed. Without a body, or without a status in the body, the status
        stays the same. A generation that is newer than the registered one gets 404, because its process has to register first.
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
      summary: Renews the leases of many instances to one ttl from now.
      description: >-
        Statuses stay the same. A request without a body renews what the last one with the same group has listed. Registries of
        version 1.0 do not have this path.
      parameters:
        - name: group
          in: query
          required: true
          description: Chosen by the client; another one for other instances, such as a hash of them.
          schema: {$ref: '#/components/schemas/InstanceId'}
      requestBody:
        required: false
        description: At most 64 KiB.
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
            The others are renewed. Those listed are not registered, or with another generation; a heartbeat of their own tells which.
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
          description: The generation of the sender. Without it, any generation is removed.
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
      summary: The services that have instances.
      responses:
        '200':
          description: Services in the order of their names.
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
      summary: The live instances of a service, with any status.
      description: >-
        An unknown service has an empty list; this is not an error. Every query parameter except `status` is a metadata
        filter, such as `?version=2.0.0&env=prod`. All filters must match; a repeated name matches any of its values.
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
          description: The instances in the order of their ids.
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
      summary: The state of the leases of the named services' live instances.
      description: For operators. Clients know their own lease, and are notified when an instance is removed.
      parameters:
        - name: service
          in: query
          required: true
          description: 1 to 1,024 different services. An unknown service has no leases.
          style: form
          explode: true
          schema:
            type: array
            minItems: 1
            maxItems: 1024
            items: {$ref: '#/components/schemas/ServiceName'}
      responses:
        '200':
          description: Services in the order of the query, leases in the order of their instances' ids.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Leases'}
        '400': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /services/events:
    get:
      operationId: events
      summary: Pushes the newest snapshot of each named service, now and after each change.
      description: |
        An event's name is `snapshot`, its id the service's revision, its data one `Instances` object on one line. The ids in
        a stream never decrease. A slow client receives the newest snapshot of a service, and may miss earlier ones. If a service
        loses its last instance, an empty list is sent. A service of which nothing is known yet is left out until something is.

        **Changes.** With `changes=true`, an event may also have the name `changes`, and as its data one `Changes` object on one line:
        what is different since the last event of that service in this stream, whose revision it names in `since`. The first event of
        a service is always a snapshot, and so is one after too many changes. Registries of version 1.0 ignore the parameter.

        A comment line `: beat` is sent every few seconds, so that a client can tell a quiet stream from a dead connection. If a
        client reads nothing for too long, its connection is closed.

        **Resuming.** With `Last-Event-ID`, the stream begins with the services that have a higher revision. Only send it for the
        same set of services, and together with `X-Rollcall-Incarnation`: an id from another incarnation is ignored, and everything
        is sent. Without that header, an id is accepted unless it is higher than any revision of this incarnation.
      parameters:
        - name: service
          in: query
          required: true
          description: 1 to 1,024 different services.
          style: form
          explode: true
          schema:
            type: array
            minItems: 1
            maxItems: 1024
            items: {$ref: '#/components/schemas/ServiceName'}
        - name: changes
          in: query
          description: Whether the client accepts events with changes.
          schema: {type: boolean, default: false}
        - name: Last-Event-ID
          in: header
          schema: {type: integer, format: int64, minimum: 0}
        - name: X-Rollcall-Incarnation
          in: header
          description: The incarnation of Last-Event-ID.
          schema: {type: string}
      responses:
        '200':
          description: The stream. When the registry stops, the stream ends with a `retry` field.
          headers:
            X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}
            X-Accel-Buffering: {description: Always `no`. It keeps nginx from buffering events., schema: {type: string}}
          content:
            text/event-stream:
              schema: {type: string}
        '400': {$ref: '#/components/responses/Problem'}
        '503': {$ref: '#/components/responses/Problem'}
  /healthz:
    get: {operationId: healthz, summary: Whether the process is alive., responses: {'200': {$ref: '#/components/responses/Probe'}, '503': {$ref: '#/components/responses/Problem'}}}
  /readyz:
    get: {operationId: readyz, summary: Whether the registry accepts requests; not while it stops., responses: {'200': {$ref: '#/components/responses/Probe'}, '503': {$ref: '#/components/responses/Problem'}}}
  /metrics:
    get:
      operationId: metrics
      summary: Metrics for Prometheus.
      responses:
        '200':
          description: Prometheus' text format, version 0.0.4.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {text/plain: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
  /openapi.yaml:
    get:
      operationId: contract
      summary: This file.
      responses:
        '200':
          description: OpenAPI 3.1.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {application/yaml: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
  /:
    get:
      operationId: page
      summary: A web page that shows the registered instances.
      responses:
        '200':
          description: HTML.
          headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: Only if the registry was started with a token.}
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
      description: The id of this start of the registry.
      required: true
      schema: {type: string, minLength: 1}
    ETag:
      description: >-
        Strong; unique to this incarnation and this revision of the service. From version 1.1 on it is `"incarnation-revision"`, so that
        clients know it of pushed lists, too.
      required: true
      schema: {type: string, pattern: '^"[^"]+"$'}
  responses:
    Done:
      description: Done.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
    Probe:
      description: The answer is yes.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/json:
          schema:
            type: object
            required: [status]
            properties: {status: {const: UP}}
    NotKnownYet:
      description: >-
        Another registry, which this one follows, has not told of the service yet. Ask again: the response waits for up to a second.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Problem:
      description: >-
        The request was refused, and nothing has changed. 400 a value or the JSON is invalid; 401 the token is missing or wrong; 404 the instance or path is
        unknown; 405 wrong method; 408 the body did not arrive in time; 409 a newer generation is registered; 413 body too large; 415 not JSON; 421
        the name in the Host header is not allowed; 424 nothing is known of the service, since the registry behind this one does not
        respond; 429 no memory for subscriptions or unread responses; 500 the registry
        failed; 503 stopping, or too many subscribers; 507 the registry is full.
      headers: {X-Rollcall-Incarnation: {$ref: '#/components/headers/Incarnation'}}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
  schemas:
    ServiceName:
      description: Not `.` or `..`, which have a special meaning in URLs. Colons and `@` are for names such as those of Dubbo and Nacos.
      type: string
      pattern: '^(?!\.{1,2}$)[A-Za-z0-9._:@-]{1,128}$'
    InstanceId:
      description: Not `.` or `..`, which have a special meaning in URLs.
      type: string
      pattern: '^(?!\.{1,2}$)[A-Za-z0-9._-]{1,128}$'
    Host:
      description: >-
        A host name, an IPv4 or an IPv6 address, without brackets and without scope. Unspecified, link-local, multicast and
        broadcast addresses are refused, also in IPv6; loopback addresses are allowed. A name whose last label is a number is refused.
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
      description: Increases with each start of the instance's process.
      type: integer
      format: int64
      minimum: 0
    Timestamp:
      description: Milliseconds since the epoch. For display only, never compared.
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
            The instance's identity within its service. By default the registry derives it from service, address and port,
            such as `orders-10.0.0.5-8080`: then the same address means the same instance.
          oneOf: [{$ref: '#/components/schemas/InstanceId'}, {type: 'null'}]
        secure: {type: [boolean, 'null'], default: false}
        status:
          oneOf: [{$ref: '#/components/schemas/Status'}, {type: 'null'}]
          default: UP
        generation:
          oneOf: [{$ref: '#/components/schemas/Generation'}, {type: 'null'}]
          default: 0
        timestamp:
          description: When the instance registered. By default, the registry's time.
          oneOf: [{$ref: '#/components/schemas/Timestamp'}, {type: 'null'}]
        metadata:
          description: Numbers and booleans become strings; numbers keep their text. `weight` is an integer from 0 to 10,000; 0 means no new traffic.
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
          description: Always true. The lease is overdue, but the instance is kept because too many other leases are overdue too.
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
            The most recently removed instances, the newest last; at most 32, kept for at least 2 ttl. An instance that
            registers again is removed from this list. Absent if the list is empty.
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
                  `deregistered` the instance was removed; `drained` it was removed after it had the status DRAINING; `expired`
                  its lease expired; `ended` a test has let it expire, so that callers do not retain the instance, however many expire.
                type: string
                enum: [deregistered, drained, expired, ended]
    Changes:
      description: To be applied to the instances at revision `since`.
      type: object
      required: [serviceName, revision, since, changed, removed]
      properties:
        serviceName: {$ref: '#/components/schemas/ServiceName'}
        revision: {type: integer, format: int64, minimum: 1}
        since: {type: integer, format: int64, minimum: 0}
        changed:
          description: The new instances, and those that differ, each as a whole.
          type: array
          items: {$ref: '#/components/schemas/Instance'}
        removed:
          description: The instances that are not registered any more.
          type: array
          items:
            type: object
            required: [instanceId]
            properties:
              instanceId: {$ref: '#/components/schemas/InstanceId'}
              reason:
                description: As in `departures`. Absent if the registry has forgotten it.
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
      description: An error in the format of RFC 9457, with the invalid field, its rule and what the client can do.
      type: object
      required: [type, title, status, detail, action]
      properties:
        type:
          type: string
          enum:
            - urn:rollcall:problem:not-known-yet
            - urn:rollcall:problem:source-silent
            - urn:rollcall:problem:not-known # only in other registries' protocols, in place of these two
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
            - urn:rollcall:problem:injected-fault # only in tests that injected the fault
            - urn:rollcall:problem:left-out # only in other registries' protocols, which are not described here
        title: {type: string}
        status: {type: integer, minimum: 202, maximum: 599}
        detail: {type: string}
        field: {type: string}
        rule: {type: string}
        action: {type: string}
        registered:
          description: The instance that has the id, if a registration is refused because its generation is older.
          type: object
          required: [generation, ageMillis, leftMillis]
          properties:
            generation: {$ref: '#/components/schemas/Generation'}
            ageMillis: {description: How long it has been registered without interruption., type: integer, format: int64, minimum: 0}
            leftMillis: {description: Time until its lease expires unless it is renewed., type: integer, format: int64, minimum: 0}
