# An image that serves the dashboard, or runs any other command. Build it in a checkout after `npm run build`, or in the folder of the installed package:
#
#   docker build -f engine/service/deploy/Dockerfile -t lanekeeper dist
#   docker run -d --name lanekeeper -p 127.0.0.1:9460:9460 -v /etc/lanekeeper:/etc/lanekeeper:ro -v lanekeeper:/state lanekeeper
#   docker exec lanekeeper cat /state/lanekeeper/dashboard-login
#
# /etc/lanekeeper has clusters.yaml and the files that it names. The user 65532 must be able to read them.
#
# Tested: Buildah 1.28 builds and runs this on a base made of Debian's files and Node 26. The base below was not pulled,
# and neither Docker nor hadolint has read this file.
ARG BASE=node:26-slim
FROM ${BASE}
COPY lanekeeper.cjs cli.cjs experimentWorker.mjs progressWorker.mjs /opt/lanekeeper/dist/
COPY webview /opt/lanekeeper/dist/webview
RUN ln -s /opt/lanekeeper/dist/lanekeeper.cjs /usr/local/bin/lanekeeper && install -d -m 700 -o 65532 -g 65532 /state
ENV XDG_CONFIG_HOME=/etc XDG_STATE_HOME=/state
USER 65532:65532
EXPOSE 9460 9461
ENTRYPOINT ["lanekeeper"]
CMD ["dashboard", "--all", "--listen", "0.0.0.0:9460"]
