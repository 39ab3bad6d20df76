services:
  api:
    build: .
    environment:
      REDIS_URL: redis://db:6379
    ports: ["8080:8080"]
    depends_on: [db]
    healthcheck:
      test: wget -q -O- http://localhost:8080/health
  db:
    image: redis:7
    command: redis-server --appendonly yes
