# The program alone, for machines that run soaks: docs/3-reference/soak.md
FROM node:26-slim AS build
WORKDIR /build
COPY . .
# Installing builds the program, with everything that it needs inside.
RUN npm ci

FROM node:26-slim
WORKDIR /wavetank
COPY --from=build /build/package.json .
COPY --from=build /build/dist/bundle dist/bundle
COPY --from=build /build/dist/reports dist/reports
COPY --from=build /build/harness.config.yaml .
USER node
WORKDIR /tmp
ENTRYPOINT ["node", "/wavetank/dist/bundle/cli.js"]
