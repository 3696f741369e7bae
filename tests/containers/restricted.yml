# Added to docker-compose.yml: what strict platforms impose on a container.
services:
  kafka:
    read_only: true
    user: "54321:54321"
    mem_limit: 128m
    memswap_limit: 128m
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
