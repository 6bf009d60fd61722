FROM node:26-slim
WORKDIR /orders
COPY package.json main.ts failover.mts ./
RUN npm install --omit=dev
CMD ["node", "main.ts"]
