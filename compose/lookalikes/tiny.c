// A module with one option that cannot be changed. It declares the little that it needs of the module interface.

enum { failed = 1, immutable = 1 };

static long long size;

static long long get(const char *name, void *data) { return size; }

static int set(const char *name, long long value, void *data, void *error) {
	size = value;
	return 0;
}

int RedisModule_OnLoad(void *context, void *arguments, int count) {
	int (*find)(const char *, void *) = *(void **)context;
	int (*is_taken)(const char *);
	void (*name)(void *, const char *, int, int);
	int (*add_option)(void *, const char *, long long, unsigned, long long, long long, void *, void *, void *, void *);
	int (*load_options)(void *);

	if (find("RedisModule_IsModuleNameBusy", &is_taken) || find("RedisModule_SetModuleAttribs", &name) ||
	    is_taken("tiny"))
		return failed;
	name(context, "tiny", 1, 1);
	if (find("RedisModule_RegisterNumericConfig", &add_option) || find("RedisModule_LoadConfigs", &load_options))
		return 0; // modules have options since Redis 7.0
	return add_option(context, "size", 1, immutable, 1, 1, get, set, 0, 0) || load_options(context);
}
