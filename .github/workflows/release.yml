# Publishes the release of a tag. docs/RELEASING.md has the checklist.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

env:
  TAG: ${{ github.ref_name }}

jobs:
  gate:
    uses: ./.github/workflows/gate.yml
    with:
      lists: gate|extended

  # Code of the dependencies runs here, so this job can neither sign nor publish.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26.15.1
      - name: Install the tools
        run: |
          sudo apt-get update -q
          sudo apt-get install -y -q --no-install-recommends binutils binutils-aarch64-linux-gnu gpgv \
            libc6-arm64-cross libstdc++6-arm64-cross libatomic1-arm64-cross qemu-user-static runc
      # This fails while deploy/publisher.json is not filled in, or if the tag is not that of the version.
      - name: Build
        run: npm run release -- --tag "$TAG"
      - name: Build again in another folder, and compare
        run: |
          git clone --quiet . "$RUNNER_TEMP/again"
          (cd "$RUNNER_TEMP/again" && npm run release)
          npm run release:compare -- dist/release "$RUNNER_TEMP/again/dist/release"
      - name: Test the files that are published
        run: sudo env "PATH=$PATH" "QUOIN_RELEASE=$PWD/dist/release" npm test -- tests/release/deploy/{image,arm64,hosts,contents}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release
          if-no-files-found: error

  publish:
    needs: [gate, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - uses: actions/setup-node@v4
        with:
          node-version: 26.15.1
      - uses: sigstore/cosign-installer@v3
      - uses: azure/setup-helm@v4
      - name: Read the publisher
        run: |
          repository=$(jq -r .repository deploy/publisher.json)
          if [ "$repository" != "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" ]; then
            echo "::error::deploy/publisher.json names \"$repository\", not this repository"
            exit 1
          fi
          echo "REGISTRY=$(jq -r .registry deploy/publisher.json)" >>"$GITHUB_ENV"
          echo "VERSION=${TAG#v}" >>"$GITHUB_ENV"
      - name: Sign the checksums
        working-directory: release
        run: |
          sha256sum --check SHA256SUMS
          cosign sign-blob --yes --bundle SHA256SUMS.sigstore.json SHA256SUMS
      - uses: actions/attest-build-provenance@v2
        with:
          subject-checksums: release/SHA256SUMS
      - name: Log in to the registry
        env:
          # The workflow's own token goes only to GitHub's registry.
          USERNAME: ${{ startsWith(env.REGISTRY, 'ghcr.io/') && github.actor || secrets.REGISTRY_USERNAME }}
          PASSWORD: ${{ startsWith(env.REGISTRY, 'ghcr.io/') && github.token || secrets.REGISTRY_PASSWORD }}
        run: |
          docker login --username "$USERNAME" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
          helm registry login --username "$USERNAME" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
      # npm trusts this workflow's identity, so there is no token. It comes first, so that a wrong set-up there leaves no image public.
      # npm never accepts a version twice, so a second run of this job must pass over it.
      - name: Publish the npm package
        run: |
          file=./release/quoin-$VERSION.tgz
          published=$(npm view "quoin@$VERSION" dist.shasum 2>/dev/null) || true
          [ "$published" = "$(sha1sum <"$file" | cut -d' ' -f1)" ] || npm publish --provenance --access public "$file"
      - name: Push and sign the images
        id: images
        working-directory: release
        run: |
          for file in *.oci.tar; do
            name=${file%%-*}
            tag=$(basename "${file#*-}" .oci.tar)
            skopeo copy --all --preserve-digests --digestfile ../digest "oci-archive:$file" "docker://$REGISTRY/$name:$tag"
            digest=$(cat ../digest)
            echo "$name=$digest" >>"$GITHUB_OUTPUT"
            cosign sign --yes --recursive "$REGISTRY/$name@$digest"
            for architecture in amd64 arm64; do
              part=$(skopeo inspect --raw "docker://$REGISTRY/$name@$digest" |
                jq -r --arg wanted "$architecture" '.manifests[] | select(.platform.architecture == $wanted).digest')
              cosign attest --yes --type cyclonedx --predicate "quoin-$VERSION-image-$architecture.cdx.json" "$REGISTRY/$name@$part"
            done
          done
      - uses: actions/attest-build-provenance@v2
        with:
          subject-name: ${{ env.REGISTRY }}/quoin
          subject-digest: ${{ steps.images.outputs.quoin }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v2
        with:
          subject-name: ${{ env.REGISTRY }}/etcd
          subject-digest: ${{ steps.images.outputs.etcd }}
          push-to-registry: true
      - name: Push and sign the chart
        run: |
          helm push "release/quoin-chart-$VERSION.tgz" "oci://$REGISTRY/charts" 2>&1 | tee pushed
          cosign sign --yes "$REGISTRY/charts/quoin@$(sed -n 's/^Digest: //p' pushed)"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v title="## $VERSION" '/^## / { inside = ($0 == title); next } inside' CHANGELOG.md >notes.md
          gh release create "$TAG" --verify-tag --title "Quoin $VERSION" --notes-file notes.md release/*
