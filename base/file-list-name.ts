/**
 * Each folder of results lists its files under this name. The file is not hidden, because CI servers
 * leave hidden files out of an artifact.
 */
export const FILE_LIST = 'wavetank-files.txt';
