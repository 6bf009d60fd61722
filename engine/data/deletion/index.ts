export { awaitDeletion, deleteData } from "./delete-data";
