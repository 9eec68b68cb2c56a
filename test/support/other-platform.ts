/** A value for NODE_OPTIONS that makes Node report a platform on which the FFI transport is not supported. */
export const OTHER_PLATFORM = `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'sunos'})`
