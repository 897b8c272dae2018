# An image of the command line. Build it in a checkout after `npm run build`, or in the folder of the installed package:
#
#   docker build -f engine/observe/metrics/Dockerfile -t lanekeeper dist
#   docker run --rm lanekeeper observe 10.1.0.4:8301 --once
#
# Tested: Buildah 1.28 builds and runs this on a base made of Debian's files and Node 20. The base below was not pulled,
# and neither Docker nor hadolint has read this file.
ARG BASE=node:26-slim
FROM ${BASE}
COPY lanekeeper.cjs *.mjs /opt/lanekeeper/dist/
COPY webview /opt/lanekeeper/dist/webview
RUN ln -s /opt/lanekeeper/dist/lanekeeper.cjs /usr/local/bin/lanekeeper
USER 65532:65532
EXPOSE 9461
ENTRYPOINT ["lanekeeper"]
CMD ["--help"]
