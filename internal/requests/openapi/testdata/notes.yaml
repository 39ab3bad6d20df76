openapi: 3.0.3
info: {title: Notes, version: "1"}
servers:
  - url: https://notes.example/v1
paths:
  /logout:
    post: {}
  /notes:
    get: {}
    post:
      requestBody: {$ref: '#/components/requestBodies/Note'}
    delete: {}
  /notes/{noteId}:
    parameters:
      - {name: noteId, in: path, required: true, schema: {type: integer}}
    get: {}
    patch:
      requestBody: {$ref: '#/components/requestBodies/Note'}
    delete: {}
  /notes/{noteId}/hide:
    put: {}
  /notes/{noteId}/image:
    post:
      requestBody:
        content:
          multipart/form-data: {}
  /ping:
    post: {}
  /plugins/{id}:
    get:
      parameters:
        - {name: view, in: query, required: true, example: all fields}
  /shelves:
    post:
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              required: [name]
              properties:
                name: {type: string, example: R&D}
                rejected: {type: boolean}
  /tags:
    post:
      requestBody:
        content:
          application/json:
            schema:
              properties:
                note_ids: {type: array, items: {type: integer}}
                owner_id: {type: integer}
                contact: {type: string, format: email}
components:
  requestBodies:
    Note:
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Note'}
  schemas:
    Note:
      allOf:
        - properties:
            id: {type: integer, readOnly: true}
            title: {type: string, example: "{{Plan}}"}
        - properties:
            state: {type: string, enum: [open, done]}
            replies: {type: array, items: {$ref: '#/components/schemas/Note'}}
