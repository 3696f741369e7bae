# Builds what users install, for a tag such as v0.4.0, and keeps it with the run. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - name: Compare the tag with the version
        run: |
          grep -qF "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props \
            || { echo "The tag $GITHUB_REF_NAME is not the Version in Directory.Build.props. Change one of them."; exit 1; }

  packages:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - run: sudo apt-get update && sudo apt-get install -y gcc-aarch64-linux-gnu zlib1g-dev zip
      # Ubuntu's libzstd is too old to be linked into the native programs.
      - run: >-
          docker run --rm --volume /opt/zstd:/opt/zstd debian:13-slim sh -c
          'dpkg --add-architecture arm64 && apt-get update && apt-get install -y --no-install-recommends libzstd-dev:amd64 libzstd-dev:arm64
          && cd /usr && cp --parents include/zstd.h lib/*/libzstd.a /opt/zstd'
      - run: ./package all
        env:
          ZstdFolder: /opt/zstd
      - run: dotnet pack Sluice.slnx -c Release -p:ContinuousIntegrationBuild=true -p:PackageOutputPath="$PWD/artifacts/packages"
      - uses: actions/upload-artifact@v4
        with:
          name: archives-and-packages
          path: artifacts/
          if-no-files-found: error

  image:
    needs: version
    # Each image is built on its own architecture, because the compiler would take hours in an emulator.
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: ubuntu-24.04, artifact: image}
          - {system: ubuntu-24.04-arm, artifact: image-arm64}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: sudo apt-get update && sudo apt-get install -y kcat
      - run: ./campaign containers
      # This takes the layers that the campaign has tested from Docker's cache.
      - run: docker build --tag "sluice:${GITHUB_REF_NAME#v}" .
      - run: docker run --rm "sluice:${GITHUB_REF_NAME#v}" sluice version
      - run: docker save --output sluice-image.tar "sluice:${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.artifact }}
          path: sluice-image.tar
          if-no-files-found: error
