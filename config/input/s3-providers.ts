/** The values of `--s3-provider` in rclone 1.76, which treats an unknown value as `Other`. */
export const S3_PROVIDERS = `
  AWS Alibaba ArvanCloud Autonomys BizflyCloud Cellar Ceph ChinaMobile Cloudflare Cubbit DigitalOcean Dreamhost
  Exaba Fastly FileLu FlashBlade GCS HCP Hetzner HuaweiOBS IBMCOS IDrive IONOS ImpossibleCloud Infomaniak
  Intercolo Leviia Liara Linode LyveCloud Magalu Mega Minio Neon Netease OVHcloud Other Outscale Petabox Qiniu
  Rabata RackCorp Rclone RelAix Scaleway Scality SeaweedFS Selectel Servercore SpectraLogic Storj Synology
  TencentCOS US3 Wasabi Zadara Zata ZeroServices
`
  .trim()
  .split(/\s+/);
