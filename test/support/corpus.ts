/**
 * Where other people's config files and the examples of a specification are. They are not part of the project, so the tests
 * that read them skip unless the variable is set.
 */
export const CORPUS = process.env["LANEKEEPER_CORPUS"] ?? "";
export const HAS_CORPUS = CORPUS !== "";
