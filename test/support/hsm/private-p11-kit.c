/*
 * The p11-kit proxy with the modules of one directory. The proxy itself would load every module of this machine, and for root it reads
 * no configuration outside /etc. C_GetFunctionList is that of the proxy, with which this library is linked.
 */

void p11_kit_override_system_files(const char *system_file, const char *user_file, const char *package_modules, const char *system_modules,
                                   const char *user_modules);

__attribute__((constructor)) static void configure(void) {
  p11_kit_override_system_files(MODULES "/absent", MODULES "/absent", MODULES "/absent", MODULES, MODULES "/absent");
}
