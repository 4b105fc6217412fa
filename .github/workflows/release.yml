name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Build and test the files
        run: |
          scripts/release.sh --no-image "$GITHUB_REF_NAME"
          version=${GITHUB_REF_NAME#v}
          mv "target/release/$version" target/files
          cp "target/files/millrace-$version.jar" target/millrace.jar
          java -cp target/millrace.jar src/test/java/io/millrace/process/Smoke.java
          # A release page has no folders.
          cd target/files
          mv helm/*.tgz "millrace-$version-chart.tgz"
          mv npm/*.tgz "millrace-$version-npm.tgz"
          tar -czf "millrace-$version-maven.tar.gz" maven
          rm -r helm npm maven SHA256SUMS
          sha256sum -- * >../SHA256SUMS
          mv ../SHA256SUMS .
      - uses: actions/upload-artifact@v4
        with:
          name: files
          path: target/files

  # On a runner of each architecture, because the image's build runs a broker.
  image:
    needs: build
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, architecture: amd64}
          - {runner: ubuntu-24.04-arm, architecture: arm64}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: files
          path: target/files
      - name: Build and push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=${IMAGE_REGISTRY:?set this variable in the repository}/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-${{ matrix.architecture }}
          cp target/files/millrace-*.jar target/millrace.jar
          scripts/image.sh "$image"
          docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: files
          path: files
      - name: Publish the image and the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=${IMAGE_REGISTRY:?set this variable in the repository}/${GITHUB_REPOSITORY,,}:$version
          docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          options=(--repo "$GITHUB_REPOSITORY" --verify-tag --title "Millrace $version")
          [[ $version != *-* ]] || options+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" files/* "${options[@]}" \
            --notes "The image is $image. See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
