/** The libraries that tools/install/vendor.py bundles under this name. They export nothing. */
declare module "polyfills";
