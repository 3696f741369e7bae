# Sluice with the variables and paths of the common images of Kafka. See docs/how-to/run-in-containers.md.
FROM node:22-bookworm-slim AS node

# The SDK's image has no libzstd that is new enough to be linked into the program.
FROM debian:13-slim AS zstd
RUN apt-get update && apt-get install -y --no-install-recommends libzstd-dev \
    && mkdir -p /opt/zstd/include /opt/zstd/lib && cp /usr/include/zstd.h /opt/zstd/include/ && cp /usr/lib/*/libzstd.a /opt/zstd/lib/

FROM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
# Node.js builds the web console, and gcc links the native program.
COPY --from=node /usr/local/ /opt/node/
ENV PATH=/opt/node/bin:$PATH
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev zlib1g-dev
COPY --from=zstd /opt/zstd/ /opt/zstd/
WORKDIR /source
COPY . .
# For a processor without AVX2: --build-arg INSTRUCTIONS=x86-64-v2
ARG INSTRUCTIONS
RUN dotnet publish src/Sluice.Cli -c Release -p:RunAnalyzers=false -p:RequireConsole=true -p:ZstdFolder=/opt/zstd -o /out \
    ${INSTRUCTIONS:+-p:IlcInstructionSet=$INSTRUCTIONS}

# The C library must be at least as new as that of the build.
FROM debian:13-slim
# The libraries are for TLS and Kerberos. Existing health checks and start scripts use the programs.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libssl3t64 libgssapi-krb5-2 \
    netcat-openbsd curl net-tools procps \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /out/sluice /opt/kafka/bin/sluice
COPY LICENSE /opt/kafka/
COPY deploy/image/ /etc/kafka/docker/
RUN bash /etc/kafka/docker/lay-out.sh
ENV KAFKA_HOME=/opt/kafka
ENV PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER 1000:1000
VOLUME ["/var/lib/kafka/data"]
EXPOSE 9092
CMD ["/opt/kafka/start"]
