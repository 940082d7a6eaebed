# Publishes the release of a tag such as v0.1.0; docs/releasing.md says what it has, and what of this has been run.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  nightly:
    uses: ./.github/workflows/nightly.yml
  release:
    needs: [ci, nightly]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write # the release
      packages: write # the image and the chart
      id-token: write # signatures without a key
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
      - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
        with:
          distribution: temurin
          java-version: 17
      - uses: azure/setup-helm@1a275c3b69536ee54be43f2070a358922e12c8d4 # v4.3.1
      - uses: docker/setup-qemu-action@c7c53464625b32c7a7e944ae62b3e17d2b600130 # v3.7.0
      - uses: docker/setup-buildx-action@8d2750c68a42422c14e847fe6c8ac0403b4cbd6f # v3.12.0
      - uses: sigstore/cosign-installer@398d4b0eeef1380460a10c8013a76f728fb906ac # v3.9.1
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
