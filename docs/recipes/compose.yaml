# One container with the site, and one that backs it up each night. Settings are in .env, next to this file.
# The profile tls adds a proxy, which gets a certificate for QUORUMSCOPE_SITE.
name: quorumscope

services:
  quorumscope:
    build: &build {context: ../.., dockerfile: docs/recipes/Dockerfile}
    image: quorumscope
    env_file: [{path: .env, required: false}]
    ports: ["127.0.0.1:8000:8000"]
    volumes: ["data:/var/lib/quorumscope"]
    restart: unless-stopped
    # Time to tell all pages to reconnect, and to save.
    stop_grace_period: 20s
    # The server needs up to 500 MB, and so does each of its five jobs at worst.
    mem_limit: 3g
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  backup:
    build: *build
    env_file: [{path: .env, required: false}]
    volumes: ["data:/var/lib/quorumscope", "backups:/var/backups/quorumscope"]
    entrypoint: []
    # Sleep until 03:00 UTC, which is 10,800 seconds into a day of 86,400. Compose turns $$ into $.
    command:
      - sh
      - -c
      - |
        while sleep $$((86400 - ($$(date +%s) - 10800) % 86400)); do
          quorumscope backup --keep 14 /var/backups/quorumscope
        done
    # Otherwise, the shell would ignore the signal to stop.
    init: true
    healthcheck: {disable: true}
    restart: unless-stopped
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  caddy:
    profiles: [tls]
    image: caddy:2
    environment:
      QUORUMSCOPE_SITE: ${QUORUMSCOPE_SITE:-https://localhost}
      UPSTREAM: quorumscope:8000
    ports: ["80:80", "443:443"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "certificates:/data"]
    restart: unless-stopped
    depends_on:
      quorumscope: {condition: service_healthy}

volumes:
  data: {}
  backups: {}
  certificates: {}
