# The site in a container. compose.yaml builds and starts it. The build needs the whole source folder.
FROM python:3.14-slim AS base

FROM base AS build
WORKDIR /source
COPY requirements requirements
RUN python -m venv /opt/build \
    && /opt/build/bin/pip install --no-cache-dir --require-hashes --requirement requirements/build-site.txt \
    && python -m venv /opt/quorumscope \
    && /opt/quorumscope/bin/pip install --no-cache-dir --require-hashes --requirement requirements/site.txt
COPY . .
RUN /opt/build/bin/pip wheel --no-deps --no-build-isolation --wheel-dir /wheels . \
    && /opt/quorumscope/bin/pip install --no-deps --no-index /wheels/*.whl

FROM base
COPY --from=build /opt/quorumscope /opt/quorumscope
RUN useradd --system --home-dir /var/lib/quorumscope --shell /usr/sbin/nologin --uid 10001 quorumscope \
    && install --directory --owner=quorumscope --mode=0700 /var/lib/quorumscope /var/backups/quorumscope
USER 10001
ENV PATH=/opt/quorumscope/bin:$PATH \
    HOST=0.0.0.0 \
    PORT=8000 \
    QUORUMSCOPE_DATA=/var/lib/quorumscope \
    PYTHONUNBUFFERED=1
VOLUME /var/lib/quorumscope
EXPOSE 8000
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["python", "-c", "import os, urllib.request; urllib.request.urlopen(f\"http://127.0.0.1:{os.environ['PORT']}/healthz\", timeout=4)"]
ENTRYPOINT ["quorumscope"]
CMD ["serve"]
