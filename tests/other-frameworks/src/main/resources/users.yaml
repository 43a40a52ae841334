openapi: 3.0.3
info: {title: Users, version: '1'}
paths:
  /users/42:
    get:
      operationId: getUser
      responses:
        '200':
          description: The user.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: {type: string}
