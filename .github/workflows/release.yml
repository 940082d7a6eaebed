# Publishes the release of a tag such as v0.1.0; docs/releasing.md says what it has, and what of this has been run.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write # the release
      packages: write # the image and the chart
      id-token: write # signatures without a key
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: azure/setup-helm@v4
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: sigstore/cosign-installer@v3
      # An owner's name may have capitals, which the name of an image must not.
      - name: Name the registry
        run: echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >>"$GITHUB_ENV"
      - name: Log in to the registry
        run: |
          for program in docker "helm registry"; do
              $program login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          done
      - run: bash .ci/release "${GITHUB_REF_NAME#v}" "$REGISTRY"
      - name: Sign
        run: |
          cosign sign --yes "$REGISTRY/ensembled@$(cat target/release/image-digest)"
          cosign sign-blob --yes --bundle target/release/SHA256SUMS.sigstore.json target/release/SHA256SUMS
      - name: Publish
        run: |
          rm target/release/image-digest
          gh release create "$GITHUB_REF_NAME" --notes-file target/release/NOTES.md target/release/*
