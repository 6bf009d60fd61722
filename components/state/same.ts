export { same } from "../../config";
